import { setTimeout as sleep } from "node:timers/promises";
import pg from "pg";
import { defineJob } from "postrider";

export const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
export const welcome = defineJob("mail:welcome");

/** It takes long enough for the test's signal to arrive first. */
export async function sendWelcome({ name }) {
  console.log(`Sending to ${name}`);
  await sleep(2000);
}
