/**
 * The workflows that only the commands of 0.5.0 and earlier have started. Workers register them so that such jobs finish, and nothing else uses them.
 * They run the code of the public workflows in {@code request}, without the steps that open and publish a job.
 */
package io.flowcut.workflows.released;
