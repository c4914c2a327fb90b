/** The parts of the output of `docker compose config` that Faultline uses. */
import { z } from 'zod';

const stringList = z.array(z.string());
const scalar = z.union([z.string(), z.number(), z.boolean()]).transform(String);
const recordOf = <T extends z.ZodType>(value: T) => z.record(z.string(), value);

const volume = z.object({
  type: z.string(),
  source: z.string().optional(),
  target: z.string(),
  read_only: z.boolean().optional(),
  volume: z.object({ nocopy: z.boolean().optional(), subpath: z.string().optional() }).optional(),
  tmpfs: z.object({ size: scalar.optional(), mode: z.number().optional() }).optional(),
});

const reference = z.object({ source: z.string(), target: z.string().optional() });

const service = z.looseObject({
  image: z.string().optional(),
  build: z
    .looseObject({
      context: z.string(),
      dockerfile: z.string().optional(),
      dockerfile_inline: z.string().optional(),
    })
    .partial()
    .optional(),
  profiles: stringList.default([]),
  command: stringList.nullish(),
  entrypoint: stringList.nullish(),
  environment: recordOf(scalar.nullable()).default({}),
  user: z.string().optional(),
  group_add: z.array(scalar).default([]),
  working_dir: z.string().optional(),
  hostname: z.string().optional(),
  domainname: z.string().optional(),
  container_name: z.string().optional(),
  links: stringList.default([]),
  extra_hosts: z.union([stringList, recordOf(z.union([z.string(), stringList]))]).default([]),
  networks: recordOf(
    z.looseObject({ aliases: stringList.optional(), ipv4_address: z.string().optional() }).nullable(),
  ).default({}),
  network_mode: z.string().optional(),
  sysctls: recordOf(scalar).default({}),
  volumes: z.array(volume).default([]),
  tmpfs: stringList.default([]),
  configs: z.array(reference).default([]),
  secrets: z.array(reference).default([]),
  depends_on: recordOf(z.object({ condition: z.string() })).default({}),
  healthcheck: z
    .object({ test: stringList.optional(), timeout: z.string().optional(), disable: z.boolean().optional() })
    .optional(),
  scale: z.number().optional(),
  deploy: z.looseObject({ replicas: z.number().optional() }).optional(),
  stop_signal: z.string().optional(),
  restart: z.string().optional(),
  ports: z.array(z.object({ target: z.number() })).default([]),
  expose: z.array(scalar).default([]),
});

const file = z.object({
  file: z.string().optional(),
  content: z.string().optional(),
  environment: z.string().optional(),
});

export const modelSchema = z.object({
  name: z.string(),
  services: recordOf(service).default({}),
  networks: recordOf(z.object({ name: z.string().optional() })).default({}),
  volumes: recordOf(
    z.object({
      name: z.string().optional(),
      external: z.unknown().optional(),
      driver: z.string().optional(),
      driver_opts: recordOf(scalar).default({}),
    }),
  ).default({}),
  configs: recordOf(file).default({}),
  secrets: recordOf(file).default({}),
});

export type Model = z.output<typeof modelSchema>;
export type ServiceModel = z.output<typeof service>;
