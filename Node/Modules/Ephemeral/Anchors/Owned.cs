namespace Wetware.Host.Services.Anchors;

/// <summary>Passes a value on, or disposes it.</summary>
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
