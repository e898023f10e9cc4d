export default {
  dialect: "postgresql",
  schema: "./postgres.schema.mjs",
  dbCredentials: { url: process.env.DATABASE_URL },
  schemaFilter: ["public"],
};
