package orrery.hooks;

import java.io.File;

/**
 * Offers the supervisor a sample of the hits of sites.
 *
 * <p>Hits take no lock: one thread runs at a time, and a lost count does no harm.
 */
public final class Sites extends InheritableThreadLocal<int[]> {
  static final String PREFIX = "/orrery/site/";
  private static final int MOST = 1 << 16, FIRST_HITS = 12, FIRST_OFFERS = 10000, CALLEE_HITS = 4;
  private static final String[] methods = new String[MOST];
  private static final char[] lines = new char[MOST];
  private static final int[] skips = new int[MOST], hits = new int[MOST];
  /** The hits that a thread may still offer, however hot their sites are. */
  private static final Sites credits = new Sites();

  static long state;
  private static int count, offers;
  private static boolean hasThreads;
  /** The thread of the latest hit, unless it has credit. */
  private static Thread settled;
  private static Thread first;

  /** The number of a new site, or -1 if there are too many. */
  static synchronized int add(String method, char line) {
    if (count == MOST) return -1;
    methods[count] = method;
    lines[count] = line;
    return count++;
  }

  /** What rewritten code calls. */
  public static void at(int number) {
    int site = number & 0xffff;
    if (Thread.currentThread() != settled || hasThreads && --skips[site] < 0) consider(site);
  }

  private static void consider(int site) {
    Thread thread = Thread.currentThread();
    int[] credit = credits.get();
    if (first == null) {
      first = thread;
      hasThreads = Thread.activeCount() > 1;
    }
    if (thread != first) hasThreads = true;
    if (thread != settled && hasThreads) skips[site]--;
    settled = thread;
    if (!hasThreads) return;
    if (skips[site] < 0) {
      int seen = Math.min(hits[site] + 1, 1 << 30);
      skips[site] = seen < FIRST_HITS ? 0 : draw(seen / (FIRST_HITS / 2));
      hits[site] = seen + skips[site];
      // Walking the stack is slow, so a new caller shows by vouching for the hits that follow it.
      if (seen <= 2) credit[0] = Math.max(credit[0], CALLEE_HITS);
    } else if (credit[0] > 0) {
      credit[0]--;
    } else {
      return;
    }
    if (credit[0] > 0) settled = null;
    if (draw(offers = Math.min(offers + 1, 1 << 30)) < FIRST_OFFERS) offer(site);
  }

  private static void offer(int site) {
    try {
      // A security manager would see the access, and may itself have sites.
      if (System.getSecurityManager() == null) new File(PREFIX + methods[site] + (int) lines[site]).canRead();
    } catch (RuntimeException | LinkageError | OutOfMemoryError ignored) {
      // The program expects none of these here.
    }
  }

  private static int draw(int bound) {
    state = state * 6364136223846793005L + 1442695040888963407L;
    return (int) (state >>> 33) % bound;
  }

  @Override
  protected int[] initialValue() {
    return new int[] {FIRST_HITS};
  }

  /** The constructor of a thread calls it. */
  @Override
  protected int[] childValue(int[] parent) {
    hasThreads = true;
    return initialValue();
  }
}
