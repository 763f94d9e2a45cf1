package meridian.server;

import meridian.control.Traffic;
import meridian.storage.cells.StoredBytes;

/// What a server's reports are made from.
record Survey(HostedNode node, StoredBytes stored, Traffic traffic) {}
