package io.flowcut.worker.review;

import io.flowcut.activities.base.natives.NativeLibraries;
import io.flowcut.activities.base.storage.Storage;
import io.flowcut.activities.output.Estimate;
import io.flowcut.worker.config.FlowCutConfig;
import io.flowcut.worker.output.Output;
import io.flowcut.workflows.error.FlowCutException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.handler.GracefulHandler;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/** Serves the review of an output folder, until it is closed. */
public final class ReviewServer implements AutoCloseable {
    /** Enough for a few tabs. Each request may hold a decoder and a frame. */
    private static final int THREADS = 16;

    /** For which requests may go on when the server is closed; an edit among them is saved whole. */
    private static final Duration GRACE = Duration.ofSeconds(30);

    private final Storage storage;
    private final Review review;
    private final Server server;
    private final URI address;
    private final boolean isLoopback;

    /**
     * @param address of the page, with the token
     * @param isLoopback whether only this machine can reach it
     */
    private ReviewServer(Storage storage, Review review, Server server, URI address, boolean isLoopback) {
        this.storage = storage;
        this.review = review;
        this.server = server;
        this.address = address;
        this.isLoopback = isLoopback;
    }

    public URI address() {
        return address;
    }

    public boolean isLoopback() {
        return isLoopback;
    }

    /**
     * Opens the folder and begins to listen.
     *
     * @param out output folder of a labelling, or {@code s3://bucket/prefix}
     * @param host an address or name of this machine
     * @param port 0 for any free one
     * @param proxy where browsers reach it, if a proxy stands before it
     * @throws FlowCutException of type Config when it cannot listen there, of type BadInput when the folder cannot be reviewed
     */
    public static ReviewServer start(
            FlowCutConfig config,
            String out,
            String host,
            int port,
            Optional<PublicUrl> proxy,
            Learner.Setup learning) {
        // They load while the labels are read.
        NativeLibraries.begin();
        Server server = new Server(new QueuedThreadPool(THREADS, 4));
        HttpConfiguration http = new HttpConfiguration();
        http.setSendServerVersion(false);
        ServerConnector connector = new ServerConnector(server, 1, 1, new HttpConnectionFactory(http));
        server.addConnector(connector);
        server.setStopTimeout(GRACE.toMillis());
        Storage storage = Output.openStorage(config, out);
        Review review = null;
        try {
            InetAddress listened = InetAddress.getByName(host);
            connector.setHost(listened.getHostAddress());
            connector.setPort(port);
            connector.open();
            review = new Review(config, out, storage, learning);
            Guard guard = new Guard(host, proxy);
            server.setHandler(new GracefulHandler(new Routes(guard, review)));
            server.start();
            String shown = listened.isAnyLocalAddress() ? "localhost" : host;
            URI address = proxy.isPresent()
                    ? new URI(proxy.get().origin() + proxy.get().path() + guard.prefix())
                    : new URI("http", null, shown, connector.getLocalPort(), guard.prefix(), null, null);
            return new ReviewServer(storage, review, server, address, listened.isLoopbackAddress());
        } catch (Exception e) {
            try (storage;
                    Review opened = review) {
                connector.close();
            }
            String cause = Objects.requireNonNullElse(e.getCause(), e).getMessage();
            throw e instanceof RuntimeException known
                    ? known
                    : FlowCutException.config("cannot listen on " + host + ":" + port + ": " + cause, e);
        }
    }

    /** How many marked objects wait for the next review. */
    public long unfinished() {
        return review.unfinished();
    }

    /** From the verdicts on the random sample, if there are any. */
    public Optional<Estimate> estimate() {
        return review.estimate();
    }

    /**
     * Stops listening, and writes the edits that the labels still lack.
     *
     * @throws FlowCutException when the labels cannot be written; the edits stay saved
     */
    @Override
    public void close() {
        try (storage;
                review) {
            LifeCycle.stop(server);
        }
    }
}
