import { eq, sql } from "drizzle-orm";
import { inbox, Worker } from "postrider";
import { fromDrizzle } from "postrider/adapters";
import { db, invoices, orders } from "./database.js";
import { remind, writeInvoice } from "./jobs.js";

export type SendMail = (to: string, text: string) => unknown;

export function makeWorker(sendMail: SendMail): Worker {
  const worker = new Worker();

  // `tx` is Drizzle's transaction. It also holds a receipt, so the invoice is written once.
  worker.job(writeInvoice, inbox(fromDrizzle(db, sql), async (job, tx) => {
    const [invoice] = await tx.insert(invoices).values({ orderId: job.payload.orderId }).returning();
    return invoice.id;
  }));

  worker.job(remind, async ({ payload }) => {
    await sendMail(payload.email, `Order ${payload.orderId} is not paid yet.`);
  });

  worker.job("shop:report", async () => {
    await sendMail("owner@example.com", `${await db.$count(orders, eq(orders.paid, false))} orders are not paid.`);
  }, { cron: "0 3 * * *", timeZone: "Europe/Berlin" });

  return worker;
}
