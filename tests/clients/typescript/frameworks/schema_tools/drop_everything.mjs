import { Sequelize } from "sequelize";
import { DataSource } from "typeorm";

const url = process.env.DATABASE_URL;
const sequelize = new Sequelize(url, { logging: false });
await sequelize.sync({ force: true });
await sequelize.getQueryInterface().dropAllTables();
await sequelize.close();
const source = await new DataSource({ type: "postgres", url, synchronize: true, dropSchema: true }).initialize();
await source.destroy();
