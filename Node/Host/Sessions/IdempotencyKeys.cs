using System.Text;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Sessions;

/// <summary>The reserved keys in which the HTTP API records requests. They count towards the quota of their account.</summary>
internal static class IdempotencyKeys
{
    /// <summary>The start of those of an account.</summary>
    public static string Of(SessionRights rights) => $"{Encoding.UTF8.GetString(QueueLimits.IdempotencyKeys)}{rights.Number:x8}/";
}
