using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace Wetware.Capnp;

/// <summary>A received message is malformed or exceeds a limit. This is the only exception for bad input.</summary>
public sealed class DecodeException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">What is wrong.</param>
    public DecodeException(string message)
        : base(message) { }

    [DoesNotReturn]
    [StackTraceHidden]
    internal static void Throw(string message) => throw new DecodeException(message);
}
