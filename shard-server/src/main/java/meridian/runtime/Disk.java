package meridian.runtime;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import meridian.storage.LogStore;
import meridian.storage.StateStore;

/// A node's stores, and the free space of their file system.
///
/// @param freeBytes returns the file system's free space; called on a thread that may block
/// @param lacksFiles whether the state lives on its spare files; called on the same thread
/// @param headroomBytes with less free space, the node treats the disk as full; the rest is
///   reserved for finishing work in progress
public record Disk(
    LogStore log,
    StateStore state,
    LongSupplier freeBytes,
    BooleanSupplier lacksFiles,
    long headroomBytes) {}
