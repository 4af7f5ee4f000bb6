namespace Wetware.Queue;

/// <summary>Times in Unix milliseconds, of which 0 means never.</summary>
internal static class Times
{
    public static ulong Earliest(ulong one, ulong other) => one == 0 || (other > 0 && other < one) ? other : one;

    public static bool HasPassed(ulong time, ulong clock) => time > 0 && time <= clock;
}
