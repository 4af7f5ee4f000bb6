namespace Wetware.Protocol.Queues;

/// <summary>Encodes the options of a queue in an update.</summary>
internal static class OptionsCodec
{
    public static void Write(Generated.Options.Builder wire, in QueueOptions options)
    {
        (wire.Dedupe, wire.AttemptsMax) = (options.Dedupe, options.AttemptsMax);
        (wire.AcceptedMax, wire.MessagesMax) = (options.AcceptedMax, options.MessagesMax);
        RetentionCodec.WriteGuarded(wire.InitRetention(), options);
    }

    public static QueueOptions Read(Generated.Options.Reader wire, int level)
    {
        var options = new QueueOptions(wire.Dedupe, wire.AcceptedMax, wire.AttemptsMax, wire.MessagesMax);
        return RetentionCodec.AtLevel(RetentionCodec.Read(wire.Retention, options), level);
    }
}
