/**
 * The entry point of the program. The packages below hold its commands, its configuration and its connections to
 * services.
 */
package io.flowcut.worker;
