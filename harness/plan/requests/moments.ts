/** Decides at which moments inside a request a plan's host can stop the service. */
import { isSimulator } from '../../hosts/registry.ts';
import type { Plan } from '../plan.ts';
import { canHoldThreads } from '../schema/holds-field.ts';
import { dependencyKindsOf } from '../system/service.ts';

type HostedPlan = Pick<Plan, 'host' | 'system'>;

const seesMoments = (host: string): boolean => isSimulator(host) || canHoldThreads(host);

export const seesCallsToOthers = ({ host, system }: HostedPlan): boolean =>
  seesMoments(host) && Object.keys(system.described?.kinds ?? {}).length > 1;

export const seesOwnFiles = ({ host, system }: HostedPlan): boolean =>
  seesMoments(host) && dependencyKindsOf(system.described).length === 0;
