using System.CommandLine;
using Wetware.Core.Text;
using Wetware.Protocol.Queues;

namespace Wetware.Bench.Brokers;

/// <summary>The option that sets the size of a load's messages.</summary>
internal sealed class BytesOption : Option<int>
{
    /// <summary>A value starts with a counter.</summary>
    private const int BytesMin = sizeof(int);

    public BytesOption()
        : base("--bytes")
    {
        Description = "The size of a message or value of your own load, such as 4KiB.";
        DefaultValueFactory = static _ => Load.Standard.Bytes;
        CustomParser = static result =>
        {
            try
            {
                if (SizeText.Parse<long>(result.Tokens[0].Value) is >= BytesMin and <= QueueLimits.PayloadBytesMax and var bytes)
                {
                    return (int)bytes;
                }

                result.AddError($"--bytes must be between {BytesMin} and {QueueLimits.PayloadBytesMax}");
            }
            catch (ValueException failure)
            {
                result.AddError($"--bytes {failure.Message}");
            }

            return 0;
        };
    }
}
