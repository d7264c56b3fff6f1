/** Turns the labels that people have into objects of key frames: it gives each video its labels, finds their frames, and carries them into the frames between. */
package io.flowcut.activities.propose.prompts;
