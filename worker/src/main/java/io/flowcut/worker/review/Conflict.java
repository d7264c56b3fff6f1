package io.flowcut.worker.review;

/** A request was made on labels that have changed since. Its message is for the person who made it. */
final class Conflict extends RuntimeException {
    Conflict(String message) {
        super(message);
    }
}
