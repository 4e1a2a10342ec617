/**
 * The checks of {@code doctor}. {@code DoctorReading} queries the servers, and the {@code *Checks} classes produce the
 * findings.
 */
@NullMarked
package io.github.indexercoordinator.node.doctor;

import org.jspecify.annotations.NullMarked;
