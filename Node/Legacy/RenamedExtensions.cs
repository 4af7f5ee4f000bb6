using Wetware.Core.Identity;
using Wetware.Host.Services.Processes;
using Wetware.Membership.Boot;
using Wetware.Protocol.Queues;
using Wetware.Protocol.Routing;

namespace Wetware.Legacy;

/// <summary>The former names and signatures of members that were renamed, extended, or moved to another type.</summary>
public static class RenamedExtensions
{
    extension(ProcessOptions options)
    {
        /// <summary>Use <see cref="ProcessOptions.CountMax"/>.</summary>
        public int ProcessesMax => options.CountMax;

        /// <summary>Use <see cref="ProcessOptions.SessionCountMax"/>.</summary>
        public int SessionProcessesMax => options.SessionCountMax;
    }

    extension(QueryKind)
    {
        /// <summary>Use <see cref="QueryKind.Queues"/>.</summary>
        public static QueryKind Topics => QueryKind.Queues;
    }

    extension(SurveyRule)
    {
        /// <summary>Use <see cref="SurveyRule.AllPeers"/>.</summary>
        public static byte Everybody => SurveyRule.AllPeers;
    }

    extension(Membership.Limits)
    {
        /// <summary>Use <see cref="IdentityLimits.CertificateBytesMax"/>.</summary>
        public static int CertificateBytesMax => IdentityLimits.CertificateBytesMax;

        /// <summary>Use <see cref="IdentityLimits.EnvelopeBytesMax"/>.</summary>
        public static int EnvelopeBytesMax => IdentityLimits.EnvelopeBytesMax;

        /// <summary>Use <see cref="QueryLimits.TextCharsMax"/>.</summary>
        public static int QueryCharsMax => QueryLimits.TextCharsMax;
    }

    extension(LeasedMessage message)
    {
        /// <summary>Deconstructs a message without its headers and its priority.</summary>
        public void Deconstruct(out LeaseToken token, out uint attempts, out ulong deadline, out ReadOnlyMemory<byte> payload) =>
            (token, attempts, deadline, payload, _, _) = message;
    }

    extension(ScannedMessage message)
    {
        /// <summary>Deconstructs a message without its headers and its priority.</summary>
        public void Deconstruct(out ulong offset, out MessageState state, out uint attempts, out ReadOnlyMemory<byte> payload) =>
            (offset, state, attempts, payload, _, _) = message;
    }

    extension(QueueInfo info)
    {
        /// <summary>Deconstructs a description without its options.</summary>
        public void Deconstruct(out QueueId topic, out string name, out QueueStats stats) => (topic, name, _, stats) = info;
    }
}
