/**
 * The Temporal activities of labelling, which put the steps together around a {@link io.flowcut.activities.propose.api.Proposer}.
 * {@link io.flowcut.activities.label.Planner} decides which stages a video gets.
 * {@link io.flowcut.activities.shots.VideoKeys}
 * derives the key of every result from the request, so that finished work is found again.
 */
package io.flowcut.activities.label;
