namespace Wetware.Client;

/// <summary>How the application has ended a lease.</summary>
public enum LeaseState
{
    /// <summary>The lease has not been ended yet.</summary>
    Held,

    /// <summary>The work is done.</summary>
    Acked,

    /// <summary>The lease was nacked, failed, rejected or disposed, and the attempt counts.</summary>
    Nacked,

    /// <summary>The message was released or postponed, and the attempt does not count.</summary>
    Released,
}
