import { emit } from "postrider";
import { pool } from "../../jobs.js";

// [route]
// app/users/route.js
export async function POST(request) {
  const { name } = await request.json();
  const client = await pool.connect();
  try {
    await client.query("BEGIN"); // Insert the user in the same transaction.
    await emit(client, "user.signed_up", { name });
    await client.query("COMMIT");
    return Response.json({ name });
  } catch (error) {
    await client.query("ROLLBACK");
    throw error;
  } finally {
    client.release();
  }
}
// [route]
