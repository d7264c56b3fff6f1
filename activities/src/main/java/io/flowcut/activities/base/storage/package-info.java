/**
 * One way to reach files on disks and in S3. On top of it lie the durable, content-addressed artifact store and the
 * bounded local scratch folder.
 */
package io.flowcut.activities.base.storage;
