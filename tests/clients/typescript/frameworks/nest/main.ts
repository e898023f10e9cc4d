import { setTimeout as sleep } from "node:timers/promises";
import {
  type BeforeApplicationShutdown, Injectable, Logger, Module, type OnApplicationBootstrap, type OnApplicationShutdown,
} from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { Pool } from "pg";
import { defineJob, emit, Worker } from "postrider";

const welcome = defineJob<{ name: string }>("mail:welcome");

@Injectable()
class Database implements OnApplicationShutdown {
  readonly pool = new Pool({ connectionString: process.env.DATABASE_URL });

  onApplicationShutdown(): Promise<void> {
    return this.pool.end();
  }
}

@Injectable()
class Mailer {
  /** It takes long enough for the test's signal to arrive first. */
  async send(name: string): Promise<void> {
    console.log(`Sending to ${name}`);
    await sleep(2000);
  }
}

// [worker]
@Injectable()
class JobRunner implements OnApplicationBootstrap, BeforeApplicationShutdown {
  private readonly stop = new AbortController();
  private readonly logger = new Logger("Jobs");
  private working?: Promise<void>;

  constructor(private readonly mailer: Mailer) {}

  onApplicationBootstrap(): void {
    this.working = new Worker({ logger: this.logger })
      .job(welcome, (job) => this.mailer.send(job.payload.name), { on: "user.signed_up" })
      .work({ signal: this.stop.signal }) // It finds the database in DATABASE_URL.
      .catch((error) => {
        this.logger.error(error);
        process.exit(1); // A server without its worker would look healthy.
      });
  }

  async beforeApplicationShutdown(): Promise<void> {
    this.stop.abort();
    await this.working;
  }
}
// [worker]

@Module({ providers: [Database, Mailer, JobRunner] })
class AppModule {}

async function main(): Promise<void> {
  const app = (await NestFactory.createApplicationContext(AppModule)).enableShutdownHooks();
  const client = await app.get(Database).pool.connect();
  await client.query("BEGIN");
  await emit(client, "user.signed_up", { name: "Ada" });
  await client.query("COMMIT");
  client.release();
}

void main();
