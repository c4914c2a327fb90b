/** Makes a failure of each kind with the built command. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { Project } from '../../debug/testing/project.ts';

export const BUILD_SERVER = 'cc -g -O0 -o server server.c';
export const BUILD_RACE = 'cc -g -O0 -pthread -o booking booking.c';

/** Writes a plan for a server that loses its writes from the fifth on. */
export function writeServerPlan({ folder }: Project, workload: object = {}, fields: object = {}): void {
  const client = {
    http: 8080,
    get: { do: 'GET /', ok: { 200: 'text', 404: null } },
    put: { do: 'PUT /', body: '{value}', ok: 200 },
  };
  const plan = {
    system: { nodes: 1, command: ['./server', 'forget'], ready: { port: 8080 }, client },
    host: 'lockstep',
    workload: {
      name: 'register',
      clients: 1,
      keys: 1,
      rate: '50/s',
      ops: { read: 1, write: 2 },
      ...workload,
    },
    time: '400ms',
    explore: { faults: [], clients: 1, rate: '50/s' },
    ...fields,
  };
  writeFileSync(join(folder, 'plan.yaml'), JSON.stringify(plan));
}

/** Runs a command that must find something, in a new project. */
export async function failingProject(build: string, ...args: readonly string[]): Promise<Project> {
  const project = await Project.create(build);
  writeServerPlan(project);
  const { all, exitCode } = await project.faultline(...args);
  expect(exitCode, all).toBe(1);
  return project;
}
