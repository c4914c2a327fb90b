/** Groups the servers of a compose project into systems, and chooses the one to test. */
import type { Service } from '../../system/compose/project.ts';
import { getProductByName, type ProductName } from './products.ts';
import { portsOf, usesService, type ServiceRole } from './roles.ts';

/** The services that run one product or, if the product is unknown, one image. */
export interface ServiceGroup {
  readonly product: ProductName | undefined;
  readonly productEvidence: readonly string[];
  readonly services: readonly Service[];
}

export interface SystemUnderTest extends ServiceGroup {
  /** The servers of other groups that the system needs, such as ZooKeeper for Kafka. */
  readonly supportingServices: readonly Service[];
  /** Other groups that could as well be meant. */
  readonly alternatives: readonly ServiceGroup[];
}

/** `preferred` are the services that the user has named. Returns undefined if no service keeps running. */
export function systemUnderTest(
  parts: readonly ServiceRole[],
  preferred: readonly string[],
): SystemUnderTest | undefined {
  const running = parts.filter(({ role }) => role !== 'job');
  const isNamed = ({ name }: Service): boolean => preferred.includes(name);
  const candidates = [
    running.filter(({ role }) => role === 'server'),
    running.filter(({ service }) => isNamed(service)),
    running,
  ].find((list) => list.length > 0);
  const groups = groupServices(candidates ?? []);
  const needs = (group: ServiceGroup, other: ServiceGroup): boolean =>
    group !== other && group.services.some((one) => other.services.some((used) => usesService(one, used)));
  const isCoordinating = (group: ServiceGroup): boolean =>
    group.product !== undefined &&
    getProductByName(group.product).isCoordinator === true &&
    groups.some((other) => needs(other, group) && (other.product !== undefined || countReplicas(other) > 1));
  const isApplication = (group: ServiceGroup): boolean =>
    group.product === undefined &&
    group.services.some((service) => portsOf(service).length > 0) &&
    groups.some((other) => needs(group, other));
  // Earlier criteria decide first.
  const rankOf = (group: ServiceGroup): readonly number[] =>
    [
      group.services.some(isNamed),
      !isCoordinating(group),
      countReplicas(group),
      isApplication(group),
      group.product !== undefined,
      group.services.some((service) => portsOf(service).length > 0),
    ].map(Number);
  const ranks = new Map(groups.map((group) => [group, rankOf(group)]));
  const [chosen, ...others] = groups.toSorted(
    (a, b) =>
      ranks
        .get(b)!
        .map((rank, at) => rank - ranks.get(a)![at]!)
        .find((difference) => difference !== 0) ?? 0,
  );
  if (chosen === undefined) return undefined;
  const supporting = others.filter(
    (other) => needs(chosen, other) && (chosen.product === undefined || isCoordinating(other)),
  );
  const isReplicatedProduct = chosen.product !== undefined && countReplicas(chosen) > 1;
  const isRival = (other: ServiceGroup): boolean =>
    (other.services.some(isNamed) || !chosen.services.some(isNamed)) &&
    !(isCoordinating(other) && chosen.product !== undefined) &&
    !(isReplicatedProduct && countReplicas(other) === 1);
  return {
    ...chosen,
    supportingServices: supporting.flatMap(({ services }) => services),
    alternatives: others.filter(isRival),
  };
}

export function countReplicas({ services }: Pick<ServiceGroup, 'services'>): number {
  return services.reduce((sum, { replicas }) => sum + replicas, 0);
}

function groupServices(parts: readonly ServiceRole[]): readonly ServiceGroup[] {
  const keyOf = ({ product, service: { model, image } }: ServiceRole): string =>
    product ??
    (model.build && model.image === undefined ? `${model.build.context} ${model.build.dockerfile}` : image);
  // A service without `build` may use the image that another one builds.
  const productOf = (part: ServiceRole): ServiceRole =>
    part.product === undefined
      ? (parts.find((other) => other.product && other.service.image === part.service.image) ?? part)
      : part;
  const keys = parts.map((part) => keyOf(part.service.model.command ? part : productOf(part)));
  return [...new Set(keys)].map((key) => {
    const members = parts.filter((_, index) => keys[index] === key);
    return {
      product: members.find(({ product }) => product !== undefined)?.product,
      productEvidence: [...new Set(members.flatMap(({ productEvidence }) => productEvidence ?? []))],
      services: members.map(({ service }) => service),
    };
  });
}
