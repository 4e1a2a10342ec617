package io.github.indexercoordinator.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** Copies one direction of a proxied connection. It can forward, drop or hold back the data. */
final class Pump {
    private enum Mode {
        PASS,
        DROP,
        HOLD
    }

    private final Socket from;
    private final Socket to;
    private Mode mode = Mode.PASS;
    private final AtomicReference<Socket> lastSpeaker;
    private final AtomicLong turns = new AtomicLong();
    private volatile long latencyNanos;

    private Pump(Socket from, Socket to, AtomicReference<Socket> lastSpeaker) {
        this.from = from;
        this.to = to;
        this.lastSpeaker = lastSpeaker;
    }

    /**
     * Starts copying data on a new thread.
     *
     * @param lastSpeaker the socket that sent data last, shared by both directions of the connection
     */
    static Pump start(Socket from, Socket to, AtomicReference<Socket> lastSpeaker) {
        Pump pump = new Pump(from, to, lastSpeaker);
        Thread thread = new Thread(pump::run, "fault-proxy-pump");
        thread.setDaemon(true);
        thread.start();
        return pump;
    }

    /** How often this end has sent data after the other end did. Consecutive writes count once. */
    long turns() {
        return turns.get();
    }

    /** Delays each chunk of data by this duration. */
    void setLatency(Duration latency) {
        latencyNanos = latency.toNanos();
    }

    synchronized void pass() {
        mode = Mode.PASS;
        notifyAll();
    }

    synchronized void drop() {
        mode = Mode.DROP;
        notifyAll();
    }

    synchronized void hold() {
        mode = Mode.HOLD;
    }

    /** Blocks while data is held back, and then returns whether to forward it. */
    private synchronized boolean passes() throws InterruptedException {
        while (mode == Mode.HOLD) {
            wait();
        }
        return mode == Mode.PASS;
    }

    private void run() {
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] bytes = new byte[16 * 1024];
            for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
                if (lastSpeaker.getAndSet(from) != from) {
                    turns.incrementAndGet();
                }
                LockSupport.parkNanos(latencyNanos);
                if (passes()) {
                    out.write(bytes, 0, count);
                }
            }
        } catch (IOException closed) {
            // The try-with-resources statement has closed both sockets.
            return;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
