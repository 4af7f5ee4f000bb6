namespace Wetware.Host.Services.Anchors;

/// <summary>Transfers the ownership of an anchor's value, and disposes the value if the transfer fails.</summary>
internal static class Owned
{
    /// <summary>Passes a value to a function, and disposes it if the function does not take it.</summary>
    public static bool Try(Register value, Func<Register, bool> take)
    {
        var isTaken = false;
        try
        {
            return isTaken = take(value);
        }
        finally
        {
            if (!isTaken)
            {
                value.Dispose();
            }
        }
    }
}
