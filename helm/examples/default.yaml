# As the chart comes: one pool that does everything on CPUs.
{}
