import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const POLL_MS = 50;

/** A command and all processes that it starts. The command must be spawned with `detached: true`. */
export class ProcessGroup {
  #id;
  #endTimeoutMs;
  #ending;

  /** @param {number | undefined} id the command's pid; undefined if it could not be spawned */
  constructor(id, endTimeoutMs) {
    this.#id = id;
    this.#endTimeoutMs = endTimeoutMs;
  }

  /**
   * Sends a signal, then SIGKILL to what is still running after the time limit. Servers have groups of their own, and get the
   * signal if the command has ended without stopping them. Resolves when all have ended.
   */
  end(signal) {
    // Only a running command shows which processes belong to it.
    const servers = groupsBelow(this.#id).map((id) => new ProcessGroup(id, this.#endTimeoutMs));
    this.#send(signal);
    // A suspended process reacts only when it continues.
    this.#send('SIGCONT');
    this.#ending ??= this.#untilGone().then(() => Promise.all(servers.map((server) => server.end(signal))));
    return this.#ending;
  }

  /** Stops processes that the command left running. */
  endRest() {
    return this.#ending ?? this.end('SIGTERM');
  }

  async #untilGone() {
    const polls = Math.ceil(this.#endTimeoutMs / POLL_MS);
    for (let poll = 0; poll < polls && this.#send(0); poll += 1) await sleep(POLL_MS);
    this.#send('SIGKILL');
  }

  /** @returns {boolean} true if a process received the signal */
  #send(signal) {
    if (this.#id === undefined) return false;
    try {
      return process.kill(-this.#id, signal);
    } catch {
      return false;
    }
  }
}

/** Returns the other process groups of everything that the members of a group have started. */
function groupsBelow(id) {
  const all = listProcesses();
  const family = all.filter(({ group }) => group === id);
  for (const { pid } of family)
    family.push(...all.filter(({ parent, group }) => parent === pid && group !== id));
  return [...new Set(family.map(({ group }) => group))].filter((group) => group !== id);
}

function listProcesses() {
  const lines =
    process.platform === 'linux'
      ? readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? readStatus(name) : []))
      : execFileSync('/bin/ps', ['-A', '-o', 'pid=,ppid=,pgid='], { encoding: 'utf8' }).trim().split('\n');
  return lines
    .map((line) => line.trim().split(/ +/, 3).map(Number))
    .map(([pid, parent, group]) => ({ pid, parent, group }));
}

/** Returns the fields of /proc/PID/stat without the name and the state, or nothing if the process has just ended. */
function readStatus(pid) {
  try {
    return readFileSync(`/proc/${pid}/stat`, 'utf8').replace(/\(.*\) . /s, '');
  } catch {
    return [];
  }
}
