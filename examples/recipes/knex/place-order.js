import connect from "knex";

import config from "./knexfile.js";

const knex = connect(config);
await knex.transaction(async (transaction) => {
  const [order] = await transaction("orders").insert({ customer: "Ada" }, ["id", "customer"]);
  await transaction("outbox_events").insert({
    aggregate_type: "order",
    aggregate_id: String(order.id),
    type: "order.placed",
    payload: JSON.stringify({ order: order.id, customer: order.customer }),
  });
});
await knex.destroy();
