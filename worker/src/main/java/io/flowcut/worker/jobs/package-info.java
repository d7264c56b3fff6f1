/**
 * The life of a job outside its workflow. Each package below uses only those before it in this order: {@code temporal}, {@code status}, {@code
 * ownership}, {@code tracking}, {@code inputs}, {@code opening} and {@code client}. Only the last one is for commands alone, since workers open and
 * track jobs too.
 */
package io.flowcut.worker.jobs;
