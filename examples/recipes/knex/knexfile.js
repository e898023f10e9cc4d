import process from "node:process";

export default { client: "pg", connection: process.env.DATABASE_URL };
