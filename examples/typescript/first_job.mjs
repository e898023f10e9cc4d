import Database from "better-sqlite3";
import { enqueue, migrate, Worker } from "postrider";

await migrate("sqlite:app.db"); // creates Postrider's tables
const worker = new Worker().job("welcome", (job) => console.log("Welcome,", job.payload.name));

const db = new Database("app.db");
db.pragma("synchronous = FULL");
db.exec("CREATE TABLE IF NOT EXISTS users (name TEXT)");
db.transaction(() => { // the user and the job commit together, or not at all
  db.prepare("INSERT INTO users VALUES ('Ada')").run();
  enqueue(db, "welcome", { name: "Ada" });
}).immediate();

await worker.work("sqlite:app.db", { idleTimeoutMs: 1000 }); // without the timeout, it runs until Ctrl-C
