namespace Wetware.Rpc;

/// <summary>Takes the place of Rpc's type. Coyote has a context of its own, but the code of a node runs without one.</summary>
internal static class AwaitContext
{
    public static bool Exists => false;

    public static T RunOutside<T>(Func<T> code) => code();
}
