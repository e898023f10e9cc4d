export default {
  dialect: "sqlite",
  schema: "./sqlite.schema.mjs",
  dbCredentials: { url: "app.db" },
  tablesFilter: ["!pr_*"],
};
