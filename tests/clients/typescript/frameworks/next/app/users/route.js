import { enqueue } from "postrider";
import { pool, welcome } from "../../jobs.js";

// [route]
// app/users/route.js
export async function POST(request) {
  const { name } = await request.json();
  const client = await pool.connect();
  try {
    await client.query("BEGIN"); // Insert the user in the same transaction.
    const job = await enqueue(client, welcome, { name });
    await client.query("COMMIT");
    return Response.json({ job });
  } catch (error) {
    await client.query("ROLLBACK");
    throw error;
  } finally {
    client.release();
  }
}
// [route]
