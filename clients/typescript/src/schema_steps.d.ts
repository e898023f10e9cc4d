/**
 * The statements of each step of the schema, by database. scripts/build-typescript-client generates this module from
 * the files that the Python client ships.
 */
declare const steps: Record<"postgres" | "mysql" | "mariadb" | "sqlite", string[][]>;
export default steps;
