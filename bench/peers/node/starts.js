// Notes when each job's handler began, as the Go package tally does.
export function noteStarts(expected) {
  const seen = [];
  process.on("SIGTERM", () => process.stdout.write(JSON.stringify(seen) + "\n", () => process.exit(0)));
  return (payload) => {
    if (seen.push([payload.n, Number(process.hrtime.bigint() / 1000n)]) === Number(expected)) console.log("all");
  };
}
