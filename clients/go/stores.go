package postrider

// Store is one of the [stores] of the configuration, such as a tenant's schema or database.
type Store struct {
	Name   string `json:"name"`
	Schema string `json:"schema"`
	Prefix string `json:"prefix"`
}
