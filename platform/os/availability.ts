/** What a host reports about whether it works on this machine. */

/** What the plans that will run need from the machine. */
export interface MachineNeeds {
  readonly hasImages: boolean;
}

export type Availability = { readonly available: true } | { readonly available: false; readonly why: string };

export interface Diagnosis {
  readonly state: 'ok' | 'poor';
  readonly found: string;
  readonly hint?: string;
}
