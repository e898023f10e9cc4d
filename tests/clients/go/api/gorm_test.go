package api

import (
	"context"
	"errors"
	"testing"

	"gorm.io/gorm"

	"actor/stores"
	"postrider"
	"postrider/postridergorm"
	"postrider/postridertest"
)

type effect struct {
	ID   int
	Name string
}

var (
	gormClient *postrider.Client[*gorm.DB]
	noteEffect = postrider.Define[string]("note")
)

func (e *effect) AfterCreate(tx *gorm.DB) error {
	_, err := gormClient.Enqueue(tx.Statement.Context, tx, noteEffect.New(e.Name))
	if e.Name == "refused" {
		return errBoom
	}
	return err
}

func withGorm(t *testing.T, test func(t *testing.T, db *database, orm *gorm.DB)) {
	for name, prepares := range map[string]bool{"plain": false, "prepared": true} {
		t.Run(name, func(t *testing.T) {
			db := open(t)
			orm, err := stores.Gorm(db.DB, db.dialect, &gorm.Config{PrepareStmt: prepares})
			is(t, err, nil)
			driver, err := postridergorm.New(orm)
			is(t, err, nil)
			gormClient = named(postrider.NewClient(driver))
			test(t, db, orm)
		})
	}
}

func TestAJobOfAGormHookFollowsItsTransaction(t *testing.T) {
	withGorm(t, func(t *testing.T, db *database, orm *gorm.DB) {
		is(t, orm.Create(&effect{Name: "alone"}).Error, nil)
		is(t, orm.Create(&effect{Name: "refused"}).Error, errBoom)
		is(t, orm.Transaction(func(tx *gorm.DB) error {
			is(t, tx.Transaction(func(nested *gorm.DB) error {
				return errors.Join(nested.Create(&effect{Name: "nested"}).Error, errBoom)
			}), errBoom)
			return tx.Create(&effect{Name: "? @name $1"}).Error
		}), nil)
		equal(t, column(t, db, "SELECT payload FROM "+db.tables+"outbox_events ORDER BY seq"), []string{`"alone"`, `"? @name $1"`})

		ended := orm.Begin()
		ended.Rollback()
		for _, outside := range []*gorm.DB{nil, orm, orm.WithContext(ctx), orm.Where("id = 1"), ended} {
			_, err := gormClient.Enqueue(ctx, outside, noteEffect.New("lost"))
			is(t, err, postrider.ErrNoTransaction)
		}
	})
}

func TestAHandlerGetsGormsOwnTransaction(t *testing.T) {
	withGorm(t, func(t *testing.T, db *database, orm *gorm.DB) {
		worker := quietWorker()
		noteEffect.Handle(worker, postrider.Inbox(gormClient, func(_ context.Context, tx *gorm.DB, job *postrider.Job[string]) error {
			is(t, tx.Session(&gorm.Session{PrepareStmt: true}).Create(&effect{Name: "first"}).Error, nil)
			is(t, tx.Transaction(func(nested *gorm.DB) error { return nested.Create(&effect{Name: "refused"}).Error }), errBoom)
			is(t, tx.Where("name = ?", "none").Find(&[]effect{}).Error, nil)
			is(t, tx.Create(&effect{Name: "second"}).Error, nil)
			return map[int]error{1: errBoom}[job.Number]
		}))
		const id = "0199c3a0-52a0-7b3e-9c55-0d4e8a7b6c21"
		for i, want := range [][]string{{}, {"first", "second"}, {"first", "second"}} {
			postridertest.Call(t, worker, noteEffect.New("a"), postridertest.Attempt{Number: i + 1, JobID: id})
			equal(t, column(t, db, "SELECT name FROM effects ORDER BY id"), want)
		}

		tx := orm.Begin()
		defer tx.Rollback()
		is(t, postridertest.Call(t, worker, noteEffect.New("a"), postridertest.Attempt{Tx: tx}).Err, errBoom)
		is(t, postridertest.Call(t, worker, noteEffect.New("a"), postridertest.Attempt{Tx: tx, Number: 2}).Err, nil)
		equal(t, column(t, tx.Statement.ConnPool, "SELECT count(*) FROM effects"), []string{"4"})
		equal(t, column(t, db, "SELECT count(*) FROM effects"), []string{"2"})
	})
}

func TestRowsThatAGormHandlerLeavesOpenAreClosed(t *testing.T) {
	withGorm(t, func(t *testing.T, db *database, _ *gorm.DB) {
		worker := quietWorker()
		noteEffect.Handle(worker, postrider.Inbox(gormClient, func(_ context.Context, tx *gorm.DB, _ *postrider.Job[string]) error {
			is(t, tx.Create(&effect{Name: "kept"}).Error, nil)
			_, err := tx.Raw("SELECT 1 UNION SELECT 2").Rows()
			return err
		}))
		is(t, postridertest.Call(t, worker, noteEffect.New("a")).Err, nil)
		equal(t, column(t, db, "SELECT name FROM effects"), []string{"kept"})
	})
}
