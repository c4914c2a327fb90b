/**
 * Maps the addresses of `faultline serve` to pages and files. An address only selects among the runs and campaigns that
 * were found, so nothing else in the results folder, and nothing outside it, is served.
 */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import { findCampaigns } from '../../campaign/folder/find-campaigns.ts';
import { campaignPageHtml } from '../html/campaign/campaign-page.ts';
import { readCampaign } from '../html/campaign/stored-campaign.ts';
import { link, note } from '../html/components.ts';
import { pageHtml } from '../html/document.ts';
import { fileList } from '../html/files-section.ts';
import { urlPath, type Links } from '../html/links.ts';
import { resultsPageHtml } from '../html/results-page.ts';
import { findRecording } from '../../diagnose/recording/locate.ts';
import { stageRecording } from '../report/recording-report.ts';
import { listFiles } from '../../store/folder-files.ts';
import { isInside } from '../../store/run-files.ts';
import { findRunsBelow, type RunLocation } from '../tui/inspect/runs.ts';
import type { PageCache, SentPage } from './page-cache.ts';
import { campaignRow, runRow } from './result-rows.ts';

export type SiteResource = SentPage | { readonly file: string };

/** The results at the time of one request. */
export class ResultsSite {
  readonly #resultsFolder: string;
  readonly #pages: PageCache;
  readonly #root: string;
  readonly #runs: readonly RunLocation[];
  readonly #campaigns: readonly string[];

  readonly links: Links = {
    home: '/',
    file: (path) => `/files/${urlPath(this.#nameOf(path))}`,
    folder: (path) => `/files/${urlPath(this.#nameOf(path))}/`,
    run: (path) =>
      isInside(this.#root, path) ? `/runs/${encodeURIComponent(this.#nameOf(path))}` : undefined,
  };

  constructor(resultsFolder: string, pages: PageCache) {
    this.#pages = pages;
    this.#resultsFolder = resultsFolder;
    // A run's page names its files by their real paths.
    this.#root = existsSync(resultsFolder) ? realpathSync(resultsFolder) : resolve(resultsFolder);
    this.#runs = findRunsBelow(this.#root);
    this.#campaigns = findCampaigns(this.#root);
  }

  /** `address` is the path of a URL. Returns undefined if nothing has that address. */
  async get(address: string): Promise<SiteResource | undefined> {
    if (address === '/') return { page: this.#indexPage() };
    const [, kind, name = ''] = /^\/(\w+)\/(.+)$/s.exec(decodePath(address)) ?? [];
    const path = resolve(this.#root, name);
    if (kind === 'files') return this.#fileResource(path);
    if (kind === 'campaigns' && this.#campaigns.includes(path))
      return { page: campaignPageHtml(readCampaign(path), this.links) };
    if (kind !== 'runs') return undefined;
    const stored = this.#runs.some((run) => run.path === path) ? findRecording(path) : undefined;
    if (stored !== undefined) return this.#pages.get(path, () => stageRecording(stored, this.links));
    // `/runs/RUN/NODE.log` is a short address of a node's log.
    const [, run, node] = /^(.+)\/([^/]+)\.log$/.exec(name) ?? [];
    return run === undefined
      ? undefined
      : this.#fileResource(resolve(this.#root, run, 'nodes', node!, 'node.log'));
  }

  #nameOf(path: string): string {
    return relative(this.#root, path);
  }

  #campaignAddress(path: string): string {
    return `/campaigns/${encodeURIComponent(this.#nameOf(path))}`;
  }

  #indexPage(): string {
    const campaigns = this.#campaigns.map((path) =>
      campaignRow(path, this.#nameOf(path), this.#campaignAddress(path), this.links),
    );
    return resultsPageHtml(
      this.#resultsFolder,
      campaigns,
      this.#runs.map((run) => runRow(run, this.links)),
    );
  }

  #fileResource(path: string): SiteResource | undefined {
    const owner = [...this.#runs.map((run) => run.path), ...this.#campaigns].find((candidate) =>
      isInside(candidate, path),
    );
    if (owner === undefined || !isWithin(owner, path)) return undefined;
    const stats = statSync(path);
    if (stats.isDirectory()) return { page: this.#folderListing(path, owner) };
    return stats.isFile() ? { file: path } : undefined;
  }

  #folderListing(path: string, owner: string): string {
    const { links } = this;
    const isCampaign = this.#campaigns.includes(owner);
    const files = listFiles(path, path === owner ? 2 : 0);
    const body = [
      path !== owner && note(link(links.folder(dirname(path)), 'Parent folder')),
      files.length === 0 ? note('This folder is empty.') : fileList(path, files, links),
    ];
    const page = isCampaign ? this.#campaignAddress(owner) : links.run(owner);
    return pageHtml({
      kind: 'Files',
      title: this.#nameOf(path),
      home: links.home,
      facts: [[isCampaign ? 'Campaign' : 'Run', link(page, this.#nameOf(owner))]],
      sections: [{ id: 'files', title: 'Files', body }],
    });
  }
}

/** Returns whether `path` exists and is still inside `folder` after resolving links. */
function isWithin(folder: string, path: string): boolean {
  try {
    return isInside(realpathSync(folder), realpathSync(path));
  } catch {
    return false;
  }
}

function decodePath(address: string): string {
  try {
    return decodeURIComponent(address);
  } catch {
    return '';
  }
}
