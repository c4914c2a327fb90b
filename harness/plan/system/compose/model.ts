/** The parts of the output of `docker compose config` that Faultline uses. */
import { z } from 'zod';

const stringList = z.array(z.string());
const scalarSchema = z.union([z.string(), z.number(), z.boolean()]).transform(String);
const recordSchemaOf = <T extends z.ZodType>(value: T) => z.record(z.string(), value);

const volumeSchema = z.object({
  type: z.string(),
  source: z.string().optional(),
  target: z.string(),
  read_only: z.boolean().optional(),
  volume: z.object({ nocopy: z.boolean().optional(), subpath: z.string().optional() }).optional(),
  tmpfs: z.object({ size: scalarSchema.optional(), mode: z.number().optional() }).optional(),
});

const referenceSchema = z.looseObject({ source: z.string(), target: z.string().optional() });

const serviceSchema = z.looseObject({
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
  environment: recordSchemaOf(scalarSchema.nullable()).default({}),
  user: z.string().optional(),
  group_add: z.array(scalarSchema).default([]),
  working_dir: z.string().optional(),
  hostname: z.string().optional(),
  domainname: z.string().optional(),
  container_name: z.string().optional(),
  links: stringList.default([]),
  extra_hosts: z.union([stringList, recordSchemaOf(z.union([z.string(), stringList]))]).default([]),
  networks: recordSchemaOf(
    z.looseObject({ aliases: stringList.optional(), ipv4_address: z.string().optional() }).nullable(),
  ).default({}),
  network_mode: z.string().optional(),
  sysctls: recordSchemaOf(scalarSchema).default({}),
  volumes: z.array(volumeSchema).default([]),
  tmpfs: stringList.default([]),
  configs: z.array(referenceSchema).default([]),
  secrets: z.array(referenceSchema).default([]),
  depends_on: recordSchemaOf(z.object({ condition: z.string() })).default({}),
  healthcheck: z
    .object({ test: stringList.optional(), timeout: z.string().optional(), disable: z.boolean().optional() })
    .optional(),
  scale: z.number().optional(),
  deploy: z
    .looseObject({
      replicas: z.number().optional(),
      restart_policy: z
        .looseObject({ condition: z.string().optional(), max_attempts: z.number().optional() })
        .optional(),
    })
    .optional(),
  stop_signal: z.string().optional(),
  restart: z.string().optional(),
  ports: z.array(z.object({ target: z.number() })).default([]),
  expose: z.array(scalarSchema).default([]),
});

const fileSourceSchema = z.object({
  file: z.string().optional(),
  content: z.string().optional(),
  environment: z.string().optional(),
});

export const modelSchema = z.object({
  name: z.string(),
  services: recordSchemaOf(serviceSchema).default({}),
  networks: recordSchemaOf(z.object({ name: z.string().optional() })).default({}),
  volumes: recordSchemaOf(
    z.object({
      name: z.string().optional(),
      external: z.unknown().optional(),
      driver: z.string().optional(),
      driver_opts: recordSchemaOf(scalarSchema).default({}),
    }),
  ).default({}),
  configs: recordSchemaOf(fileSourceSchema).default({}),
  secrets: recordSchemaOf(fileSourceSchema).default({}),
});

export type Model = z.output<typeof modelSchema>;
export type ServiceModel = z.output<typeof serviceSchema>;
