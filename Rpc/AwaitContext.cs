namespace Wetware.Rpc;

/// <summary>The context to which an await returns.</summary>
internal static class AwaitContext
{
    public static bool Exists => SynchronizationContext.Current is not null || TaskScheduler.Current != TaskScheduler.Default;
}
