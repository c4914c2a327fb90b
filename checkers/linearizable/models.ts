/** Looks up models by name, so that worker threads can create their own: functions cannot be sent between threads. */
import { ILLEGAL, models, type Model, type ModelOptions, type Value } from 'porcupine-ts';
import { ETCD_MODEL } from '../../history/etcd.ts';
import { DELETE_MODELS, withDeleteResults } from './delete-model.ts';
import { etcdModel } from './etcd/model.ts';

/** Returns undefined if the name is unknown. */
export function createModelByName(name: string, options: ModelOptions = {}): Model | undefined {
  if (name === ETCD_MODEL) return etcdModel() as Model;
  for (const meaning of ['existed', 'value'] as const)
    if (name === DELETE_MODELS[meaning]) return withDeleteResults(createModelByName('kv', options)!, meaning);
  if (!Object.hasOwn(models, name)) return undefined;
  const { initial = null } = options;
  return name === 'kv' && initial !== null ? kvModelWithInitial(initial) : models[name]!.make(options);
}

function kvModelWithInitial(value: Value): Model {
  const model = models['kv']!.make();
  const state = model.step(model.init(), { f: 'put', value }, undefined);
  if (state === ILLEGAL) throw new Error('a put is always legal');
  return { ...model, init: () => state };
}
