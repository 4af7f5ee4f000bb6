/// <summary>Turns each racy class into its correct twin.</summary>
internal static class Fix
{
    public static bool IsOn { get; set; }

    /// <summary>Takes a lock that only the twin has.</summary>
    public static IDisposable? Lock(object gate)
    {
        if (!IsOn)
        {
            return null;
        }

        Monitor.Enter(gate);
        return new Held(gate);
    }

    private sealed class Held(object gate) : IDisposable
    {
        public void Dispose() => Monitor.Exit(gate);
    }
}
