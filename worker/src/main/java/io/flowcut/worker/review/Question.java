package io.flowcut.worker.review;

/** An edit that is saved only when the person has confirmed it. The message says what it would do. */
final class Question extends RuntimeException {
    Question(String message) {
        super(message);
    }
}
