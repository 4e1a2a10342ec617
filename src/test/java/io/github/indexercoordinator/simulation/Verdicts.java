package io.github.indexercoordinator.simulation;

/** Records the violations of one schedule, and adds their details to its trace. */
public final class Verdicts {
    private final World world;
    private final Findings findings;

    public Verdicts(World world, Findings findings) {
        this.world = world;
        this.findings = findings;
    }

    public void fault(String what, Object detail) {
        if (findings.of(Findings.FAULT + what) == 0) {
            world.trace("%s%s: %s", Findings.FAULT, what, detail);
            findings.fault(what);
        }
    }

    /** Excuses a violation, and names the lost write or the fault that explains it. */
    public void exempt(Exemption exemption, Object detail, Object cause) {
        if (findings.of(exemption.label()) == 0) {
            world.trace("%s: %s, because %s", exemption.label(), detail, cause);
            findings.exempt(exemption);
        }
    }

    public void count(String what) {
        findings.count(what);
    }
}
