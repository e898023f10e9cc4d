import { defineJob } from "postrider";
import { z } from "zod";

export const writeInvoice = defineJob("shop:write_invoice", {
  schema: z.object({ orderId: z.int() }),
  timeoutMs: 30_000,
});

export const remind = defineJob("shop:remind", {
  schema: z.object({ orderId: z.int(), email: z.email() }),
  maxAttempts: 5,
  backoff: { initialMs: 60_000 },
});
