/**
 * The summary and the HTML report of a labelling run. The report needs no server.
 */
package io.flowcut.worker.report;
