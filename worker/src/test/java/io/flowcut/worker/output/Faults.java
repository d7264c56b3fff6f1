package io.flowcut.worker.output;

import io.flowcut.activities.base.storage.FileSystem;
import io.flowcut.activities.testing.FaultyProxy;
import io.flowcut.activities.testing.S3Server;
import io.flowcut.workflows.error.FlowCutException;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Optional;

/** Lets the n-th call to the storage fail. Thread-safe. */
final class Faults {
    enum Kind {
        /** The call has no effect; those after it work. */
        REFUSED,
        /** The call has its effect, and neither its answer nor any later call gets through, as when the process is killed. */
        KILLED,
        /** Another process comes before the call. */
        INTERRUPTED
    }

    private int calls;
    private int failing = Integer.MAX_VALUE;
    private Kind kind = Kind.REFUSED;
    private boolean onlyWrites;
    private Runnable beforeTheCall = () -> {};

    /** From now on only the calls that change something are counted. */
    Faults countingWrites() {
        onlyWrites = true;
        return this;
    }

    /** Lets something else happen just before the n-th call, which then succeeds. */
    synchronized void interruptCall(int n, Runnable other) {
        failCall(n, Kind.INTERRUPTED);
        beforeTheCall = other;
    }

    synchronized void failCall(int n, Kind how) {
        calls = 0;
        failing = n;
        kind = how;
    }

    /** Lets all calls work again; returns whether one has failed. */
    synchronized boolean end() {
        boolean failed = calls >= failing;
        failCall(Integer.MAX_VALUE, kind);
        return failed;
    }

    private synchronized int next() {
        int order = Integer.compare(++calls, failing);
        if (kind == Kind.INTERRUPTED && order == 0) {
            beforeTheCall.run();
        }
        return kind == Kind.INTERRUPTED ? -1 : order;
    }

    private synchronized int next(String method) {
        if (onlyWrites && !method.matches("commit|move|delete|deleteAll")) {
            return kind == Kind.KILLED && calls >= failing ? 1 : -1;
        }
        return next();
    }

    /** Files whose calls count, the commits of their drafts too. */
    FileSystem around(FileSystem files) {
        return around(FileSystem.class, files);
    }

    private <T> T around(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.isDefault() && !method.getName().matches("tidy|statFile")) {
                        return InvocationHandler.invokeDefault(proxy, method, arguments);
                    }
                    int call =
                            type == FileSystem.class || method.getName().equals("commit") ? next(method.getName()) : -1;
                    if (kind == Kind.REFUSED ? call == 0 : call > 0) {
                        throw FlowCutException.storage(method.getName(), "injected", null);
                    }
                    Object result;
                    try {
                        result = method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                    if (call == 0) {
                        if (result instanceof AutoCloseable opened) {
                            opened.close();
                        }
                        throw FlowCutException.storage(method.getName(), "injected", null);
                    }
                    return result instanceof FileSystem.Draft draft ? around(FileSystem.Draft.class, draft) : result;
                }));
    }

    /** Stands before an S3 server, and counts its requests: a folder is moved by many. They are answered with 503. */
    FaultyProxy before(S3Server server) throws IOException {
        return new FaultyProxy(server.port(), 0, 0) {
            @Override
            protected Optional<Refusal> refusal(String head) {
                int call = next();
                return (kind == Kind.REFUSED ? call == 0 : call >= 0)
                        ? Optional.of(new Refusal("503 Slow Down", "SlowDown"))
                        : Optional.empty();
            }
        };
    }
}
