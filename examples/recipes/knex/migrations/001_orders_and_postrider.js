// Create the SQL with: postrider migrate --print > migrations/001_postrider.sql
import { readFile } from "node:fs/promises";
import { URL } from "node:url";

export async function up(knex) {
  await knex.schema.createTable("orders", (table) => {
    table.increments("id");
    table.text("customer").notNullable();
  });
  const script = await readFile(new URL("001_postrider.sql", import.meta.url), "utf8");
  await knex.raw(script.replaceAll("?", "\\?")); // knex reads a bare ? as a parameter.
}

export async function down() {
  throw new Error("Run `postrider migrate --down-to 0`, which asks before it deletes data.");
}
