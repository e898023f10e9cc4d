/**
 * Keeps MariaDB from rolling back the transaction if our statement locks a row that is newer than its snapshot.
 * See docs/internals/writing.md.
 */

/** These need no comment. A proxy in front of MariaDB names an older version. */
const REAL_MYSQL = /^(8\.0\.(2[3-9]|[3-9]\d)|8\.[1-9]|9\.)/;

/** The comment's number is the first version with the setting in the series of `version`, which may be empty. */
export function snapshotIsolationOff(version: string): string {
  const series = /^(?:5\.5\.5-)?(\d+\.\d+)\./.exec(version)?.[1];
  const since = series === "10.11" ? 101108 : series === "11.4" ? 110402 : 110501;
  return REAL_MYSQL.test(version) ? "" : `/*M!${since} SET STATEMENT innodb_snapshot_isolation=0 FOR */ `;
}

export const isWrite = (sql: string) => /^(INSERT|UPDATE|DELETE)/.test(sql);

export const isLockingRead = (sql: string) => sql.startsWith("SELECT") && /(FOR UPDATE|LOCK IN SHARE MODE)$/.test(sql);

/** What is known of the server behind a connection, an adapter or the pool of an ORM. */
export interface MysqlServer {
  /** It is empty if the adapter has not returned it, because that tells a read by its first word. */
  version?: string;
}

const servers = new WeakMap<object, MysqlServer>();

export function serverOf(origin: object): MysqlServer {
  const server = servers.get(origin) ?? {};
  servers.set(origin, server);
  return server;
}

/** A connection of mysql2 has the version from the server's greeting. */
export function serverOfMysql2(tx: object): MysqlServer {
  const { connection } = tx as { connection?: { _handshakePacket?: { serverVersion?: string } } };
  const version = connection?._handshakePacket?.serverVersion;
  return version ? { version } : serverOf(tx);
}
