// The sagas of ../node.cpp as a DBOS workflow. ../run.py describes the commands.
//
// usage: node node.js DATABASE_URL defaults|POOL_SIZE
/* eslint-env node */
const readline = require("node:readline");
const { performance } = require("node:perf_hooks");
const { DBOS } = require("@dbos-inc/dbos-sdk");

const STEP_COUNT = 3;

let startedSagas = 0;
let executedSteps = 0;

const executeStep = DBOS.registerStep(async (sum) => {
  executedSteps += 1;
  return sum + 1;
}, { name: "step" });

const saga = DBOS.registerWorkflow(async (start) => {
  let sum = start;
  for (let step = 1; step <= STEP_COUNT; step += 1) {
    sum = await executeStep(sum);
  }
  return sum;
}, { name: "saga" });

// DBOS generates the workflow id, as `once` generates the idempotency key.
async function runSagasUntil(deadline) {
  do {
    startedSagas += 1;
    const response = await saga(0);
    if (response !== STEP_COUNT) {
      throw new Error(`wrong response: ${response}`);
    }
  } while (performance.now() < deadline);
}

async function runLoad(inFlight, milliseconds) {
  const startedBefore = startedSagas;
  const begin = performance.now();
  await Promise.all(Array.from({ length: inFlight }, () => runSagasUntil(begin + milliseconds)));
  if (executedSteps !== startedSagas * STEP_COUNT) {
    throw new Error(`${executedSteps} steps have run; expected ${startedSagas * STEP_COUNT}`);
  }
  console.log(`= ${startedSagas - startedBefore} ${(performance.now() - begin) / 1000}`);
}

async function main(systemDatabaseUrl, poolSize) {
  const tuning = poolSize === "defaults" ? {} : { systemDatabasePoolSize: Number(poolSize) };
  DBOS.setConfig({ name: "benchmark", systemDatabaseUrl, logLevel: "warn", ...tuning });
  await DBOS.launch();
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [workload, inFlight, milliseconds] = line.split(" ");
    if (workload !== "sagas" || !(Number(inFlight) >= 1)) {
      throw new Error("expected sagas, and at least 1 in flight");
    }
    await runLoad(Number(inFlight), Number(milliseconds));
  }
  await DBOS.shutdown();
}

// Node.js exits with 1 after an unhandled rejection.
main(...process.argv.slice(2));
