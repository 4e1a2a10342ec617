package io.github.indexercoordinator.chaos;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/** Sends triggers to the nodes over HTTP, about twice a second, and records those that were accepted. */
final class Triggers {
    private static final int MILLIS_BETWEEN = 500;

    private final Rig rig;
    private final Random random;
    private final List<Accepted> accepted = new CopyOnWriteArrayList<>();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private long next = System.nanoTime();
    private int sent;

    Triggers(Rig rig, Random random) {
        this.rig = rig;
        this.random = random;
    }

    /**
     * A trigger that a node accepted.
     *
     * @param at the time just before it was sent, in microseconds of the wall clock
     */
    record Accepted(Job job, String id, long at) {}

    void sendIfDue() throws IOException {
        if (System.nanoTime() < next) {
            return;
        }
        next = System.nanoTime() + (MILLIS_BETWEEN / 2 + random.nextInt(MILLIS_BETWEEN)) * 1_000_000L;
        String node = rig.names().get(random.nextInt(rig.names().size()));
        Job job = Job.TRIGGERED.get(random.nextInt(Job.TRIGGERED.size()));
        if (job == Job.IMPORT && rig.checker().missingFollowUp().isPresent()) {
            return; // A new run would hide a lost retry or dependent run.
        }
        sent++;
        long at = System.currentTimeMillis() * 1000;
        // One trigger in three goes to every node, like a published trigger, so that the nodes race for it.
        for (String receiver : random.nextInt(3) == 0 ? rig.names() : List.of(node)) {
            send(receiver, job, "t-" + sent, at);
        }
    }

    private void send(String node, Job job, String id, long at) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + rig.node(node).port() + "/api/triggers/" + job.id()))
                .timeout(Duration.ofSeconds(15))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(
                        JsonObject.of("id", id).encode()))
                .build();
        // Sent asynchronously, because waiting for a slow response would delay the faults. A late acceptance still
        // requires a run, but a request without a response does not.
        var unused = client.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .thenAccept(response -> {
                    if (response.statusCode() == HttpURLConnection.HTTP_ACCEPTED) {
                        accepted.add(new Accepted(job, id, at));
                    }
                });
    }

    List<Accepted> accepted() {
        return accepted;
    }

    int sent() {
        return sent;
    }
}
