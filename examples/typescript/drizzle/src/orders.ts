import { eq, sql } from "drizzle-orm";
import { cancelJob, enqueue } from "postrider";
import { fromDrizzle } from "postrider/adapters";
import { type Database, orders } from "./database.js";
import { remind, writeInvoice } from "./jobs.js";

export const DAY_MS = 86_400_000;

export function placeOrder(db: Database, email: string, cents: number) {
  return db.transaction(async (tx) => {
    const [{ orderId }] = await tx.insert(orders).values({ email, cents }).returning({ orderId: orders.id });
    const jobs = fromDrizzle(tx, sql);
    const invoiceJobId = await enqueue(jobs, writeInvoice, { orderId });
    const reminderId = await enqueue(jobs, remind, { orderId, email }, { delayMs: 3 * DAY_MS });
    await tx.update(orders).set({ reminderId }).where(eq(orders.id, orderId));
    return { orderId, invoiceJobId };
  });
}

export function pay(db: Database, orderId: number): Promise<void> {
  return db.transaction(async (tx) => {
    const [order] = await tx.update(orders).set({ paid: true }).where(eq(orders.id, orderId)).returning();
    if (order?.reminderId) await cancelJob(fromDrizzle(tx, sql), order.reminderId);
  });
}
