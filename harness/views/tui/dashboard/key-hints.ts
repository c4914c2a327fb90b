/** The keys that the dashboard offers in its current state. */
import type { KeyHint } from '../key-bar.ts';
import { activeManualFault, isList, offersFaults, type DashboardState } from './state.ts';
import { availableTabs, isRunActive, type UiState } from './ui.ts';

export function currentKeyHints(state: DashboardState, ui: UiState): readonly KeyHint[] {
  if (ui.hint !== undefined) return [{ key: '!', description: ui.hint }];
  switch (ui.overlay.kind) {
    case 'help':
      return [
        { key: '↑↓', description: 'scroll' },
        { key: 'any other key', description: 'back' },
      ];
    case 'menu':
      return [
        { key: '↑↓', description: 'choose' },
        { key: 'enter, 1-9', description: ui.overlay.of === undefined ? 'next' : 'start the fault' },
        { key: 'esc', description: 'back' },
      ];
    case 'confirm-end':
      return [
        {
          key: 'y',
          description: `end the run now${isList(state) ? ', and check its trials' : ': heal, read, check'}`,
        },
        { key: 'any other key', description: 'continue' },
      ];
    case 'none':
  }
  const decides = state.violation !== undefined && ui.decision === 'asked' && isRunActive(state);
  return [
    ...(decides
      ? [
          { key: 's', description: 'stop' },
          { key: 'c', description: 'continue' },
          { key: 'i', description: 'inspect' },
        ]
      : []),
    { key: `1-${availableTabs(state).length}`, description: 'panels' },
    { key: '↑↓', description: 'scroll' },
    ...(state.phase === 'running'
      ? [
          { key: 'p', description: state.isPaused ? 'resume' : 'pause' },
          ...(offersFaults(state) ? [{ key: 'f', description: 'fault' }] : []),
          ...(activeManualFault(state) ? [{ key: 'h', description: 'heal' }] : []),
          { key: 'e', description: 'end' },
        ]
      : []),
    { key: '?', description: 'help' },
    { key: '^C', description: 'abort' },
  ];
}
