using Wetware.Protocol.Queues;

namespace Wetware.Legacy;

/// <summary>The former names of members, from when a queue was called a topic.</summary>
public static class TopicExtensions
{
    extension(QueueCommand command)
    {
        /// <summary>Use <see cref="QueueCommand.Queue"/>.</summary>
        public QueueId Topic => command.Queue;

        /// <summary>Use <see cref="QueueCommand.CreateQueue"/>.</summary>
        public static QueueCommand CreateTopic(string name, in QueueOptions options) => QueueCommand.CreateQueue(name, options);
    }

    extension(QueueOperation operation)
    {
        /// <summary>Use <see cref="QueueOperation.Queue"/>.</summary>
        public QueueId Topic => operation.Queue;
    }

    extension(QueueReply reply)
    {
        /// <summary>Use <see cref="QueueReply.Queue"/>.</summary>
        public QueueId Topic => reply.Queue;
    }

    extension(QueueQuery query)
    {
        /// <summary>Use <see cref="QueueQuery.Queue"/>.</summary>
        public QueueId Topic => query.Queue;

        /// <summary>Use <see cref="QueueQuery.Queues"/>.</summary>
        public static QueueQuery Topics => QueueQuery.Queues;
    }

    extension(QueueAnswer answer)
    {
        /// <summary>Use <see cref="QueueAnswer.Queue"/>.</summary>
        public QueueId Topic => answer.Queue?.Id ?? QueueId.None;

        /// <summary>Use <see cref="QueueAnswer.Queues"/>.</summary>
        public IReadOnlyList<QueueInfo> Topics => answer.Queues;
    }

    extension(QueueInfo info)
    {
        /// <summary>Use <see cref="QueueInfo.Id"/>.</summary>
        public QueueId Topic => info.Id;
    }

    extension(CommandKind)
    {
        /// <summary>Use <see cref="CommandKind.CreateQueue"/>.</summary>
        public static CommandKind CreateTopic => CommandKind.CreateQueue;
    }

    extension(QueueStatus)
    {
        /// <summary>Use <see cref="QueueStatus.QueueUnknown"/>.</summary>
        public static QueueStatus TopicUnknown => QueueStatus.QueueUnknown;

        /// <summary>Use <see cref="QueueStatus.QueueDiffers"/>.</summary>
        public static QueueStatus TopicDiffers => QueueStatus.QueueDiffers;

        /// <summary>Use <see cref="QueueStatus.QueuesFull"/>.</summary>
        public static QueueStatus TopicsFull => QueueStatus.QueuesFull;
    }
}
