namespace Wetware.Fuzz.EndToEnd;

/// <summary>How a <see cref="Call"/> reaches the cluster.</summary>
internal enum Entry
{
    Client,

    /// <summary>A client with a short retry timeout, whose errors must tell the truth about the outcome.</summary>
    ImpatientClient,

    /// <summary>The session of a node, in its process.</summary>
    Embedded,

    /// <summary>The HTTP API, with an idempotency key and retries at other nodes. Swaps and locks use the default client instead.</summary>
    Http,
}
