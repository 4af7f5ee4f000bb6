namespace Wetware.Client;

/// <summary>How a program has ended a lease.</summary>
public enum LeaseState
{
    /// <summary>The lease has not been ended yet.</summary>
    Held,

    /// <summary>The work is done.</summary>
    Acked,

    /// <summary>It was nacked, failed or disposed, and the attempt counts.</summary>
    Nacked,

    /// <summary>It was given back, and the attempt does not count.</summary>
    Released,
}
