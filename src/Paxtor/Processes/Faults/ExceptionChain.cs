using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.DotNetPrivate;
using Paxtor.Foundation.Text;
using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// Carries an exception with its inner exceptions to another node. A value that cannot be sent is left out, and an
/// exception that cannot be restored becomes a <see cref="RemoteFaultException"/>. Nothing here throws. Code of the
/// application runs here, so not on the loop.
/// </summary>
/// <param name="serializer">Writes and reads the values of fields.</param>
/// <param name="log">Gets what is left out.</param>
/// <param name="hasStacks">False in the simulator; see <see cref="FaultInfo.WithoutStack"/>.</param>
internal sealed class ExceptionChain(IPayloadSerializer serializer, ILogger log, bool hasStacks)
{
    /// <summary>The size of a chain, beyond which it is neither sent nor read.</summary>
    public const int MaxBytes = 1 << 20;

    /// <summary>The most fields of an exception, and the most entries of its data.</summary>
    public const int MaxValues = 100;

    /// <summary>Entries of the data with a longer key are left out.</summary>
    private const int MaxKeyChars = 1024;

    /// <summary>The size from which no more values and inner exceptions are added.</summary>
    private const int EnoughBytes = 256 * 1024;

    /// <summary>Returns the bytes of an exception. Empty if there is none, or it cannot be sent.</summary>
    public byte[] Write(Exception? exception) => Write(exception, withStacks: true);

    /// <inheritdoc cref="Write(Exception)"/>
    public byte[] Write(Exception? exception, bool withStacks)
    {
        if (exception is null)
            return [];
        ProtoWriter writer = new() { LimitBytes = MaxBytes };
        bool isWritten = Try(exception.GetType(), "exception", () =>
        {
            Describe(exception, 0, new Spent(), hasStacks && withStacks).Write(writer);
            writer.ThrowIfOverLimit();
        });
        return isWritten ? writer.Written.ToArray() : [];
    }

    /// <summary>Restores an exception. Returns null if the bytes are malformed.</summary>
    /// <param name="bytes">The result of <see cref="Write(Exception)"/>.</param>
    /// <param name="near">The assembly of the contract, or null.</param>
    public Exception? Read(byte[] bytes, Assembly? near)
    {
        Exception? made = null;
        Try(typeof(Exception), "exception", () => made = Restore(SentException.Read(bytes), near));
        return made;
    }

    /// <summary>Returns the inner exception for an error reply, until <see cref="Open"/>. Also on the loop.</summary>
    /// <param name="fault">The exception without its values.</param>
    /// <param name="bytes">The result of <see cref="Write(Exception)"/>, or none.</param>
    /// <param name="near">The assembly of the contract, or null.</param>
    public RemoteFaultException Defer(FaultInfo fault, ReadOnlySpan<byte> bytes, Assembly? near)
    {
        RemoteFaultException standIn = RemoteFaultException.Of(fault);
        if (bytes.Length is > 0 and <= MaxBytes)
        {
            byte[] copy = bytes.ToArray();
            standIn.Restore = () => Read(copy, near);
        }

        return standIn;
    }

    /// <summary>Restores the inner exception of an error reply, on the thread of the caller that gets it.</summary>
    public static Exception Open(Exception error)
    {
        if (error.InnerException is RemoteFaultException { Restore: { } restore } && restore() is { } original)
            PrivateMembers.InnerOf(error) = original;
        return error;
    }

    private SentException Describe(Exception exception, int depth, Spent spent, bool withStacks)
    {
        Type type = exception.GetType();
        bool isStandIn = exception is RemoteFaultException;
        string message = FaultInfo.Text(exception, static e => e.Message) ?? "";
        string? own = MessageLimits.Cut(PrivateMembers.MessageOf(exception));
        SentException sent = new()
        {
            Assembly = isStandIn ? "" : type.Assembly.GetName().Name ?? "",
            Type = RemoteFaultException.TypeNameOf(exception),
            Message = message,
            OwnMessage = own == message ? null : own ?? "",
            Stack = withStacks ? FaultInfo.Text(exception, static e => e.StackTrace) : null,
            HResult = exception.HResult,
            Source = withStacks ? FaultInfo.Text(exception, static e => e.Source) : null,
            HelpLink = FaultInfo.Text(exception, static e => e.HelpLink),
        };
        spent.Count++;
        spent.Bytes += new[] { sent.Type, message, sent.OwnMessage, sent.Stack }.Sum(MessageLimits.BytesOf);
        foreach (FieldInfo field in isStandIn ? [] : FieldsOf(type))
            Add(sent.Fields, NameOf(field), field.FieldType, field.GetValue(exception));
        Try(type, nameof(exception.Data), () =>
        {
            IDictionaryEnumerator entries = exception.Data.GetEnumerator();
            for (int tried = 0; tried < MaxValues && entries.MoveNext(); tried++)
            {
                if (entries.Key is string { Length: <= MaxKeyChars } key)
                    Add(sent.Data, key, typeof(object), entries.Value);
            }
        });
        IEnumerable<Exception> inners = (exception as AggregateException)?.InnerExceptions
            ?? (IEnumerable<Exception>)(exception.InnerException is { } one ? [one] : []);
        foreach (Exception inner in inners)
        {
            if (depth == SentException.MaxDepth || spent.Count == SentException.MaxCount || spent.Bytes > EnoughBytes)
                break;
            sent.Inner.Add(Describe(inner, depth + 1, spent, withStacks));
        }

        return sent;

        void Add(List<ExceptionValue> values, string name, Type declared, object? value)
        {
            if (values.Count < MaxValues && spent.Bytes <= EnoughBytes)
                Try(type, name, () =>
                {
                    values.Add(ExceptionValue.Of(name, declared, value, serializer));
                    spent.Bytes += name.Length + values[^1].Type.Length + values[^1].Payload.Length;
                });
        }
    }

    private Exception Restore(SentException sent, Assembly? near)
    {
        Exception[] inner = [.. sent.Inner.Select(e => Restore(e, near))];
        Exception? made = null;
        Try(typeof(Exception), sent.Type, () => made = Make(sent, inner, near));
        made ??= new RemoteFaultException(
            sent.Type,
            sent.Message,
            sent.Stack,
            inner.Length > 1 ? new AggregateException(inner) : inner.FirstOrDefault()
        );
        made.HResult = sent.HResult;
        Type type = made.GetType();
        Try(type, nameof(made.Source), () => (made.Source, made.HelpLink) = (sent.Source, sent.HelpLink));
        foreach (ExceptionValue entry in sent.Data)
            Try(type, entry.Name, () => made.Data[entry.Name] = entry.As(typeof(object), serializer));
        return made;
    }

    private Exception? Make(SentException sent, Exception[] inner, Assembly? near)
    {
        Type? type = ExceptionTypes.Find(ExceptionTypes.FindAssembly(sent.Assembly, near), sent.Type);
        if (type is null || type == typeof(RemoteFaultException))
            return null;
        Exception made = ExceptionTypes.MakeBlank(type, sent.Stack);
        PrivateMembers.MessageOf(made) = sent.OwnMessage is "" ? null : sent.OwnMessage ?? sent.Message;
        PrivateMembers.InnerOf(made) = inner.FirstOrDefault();
        if (made is AggregateException aggregate)
            PrivateMembers.InnersOf(aggregate) = inner;
        bool isWhole = true;
        foreach (FieldInfo field in FieldsOf(type))
        {
            string name = NameOf(field);
            isWhole &=
                sent.Fields.Find(value => value.Name == name) is { } found
                && Try(type, name, () => field.SetValue(made, found.As(field.FieldType, serializer)));
        }

        // Paxtor itself reads the properties of its own. An override that throws would break every log of the error.
        return
            (isWhole || made is not ProcessException) && HasMessage(made, sent, isWhole) && made.ToString() is not null
            ? made
            : null;
    }

    /// <summary>Whether the message is that of the original, although it may use fields that are unset.</summary>
    private static bool HasMessage(Exception made, SentException sent, bool isWhole)
    {
        if (made is AggregateException || MessageLimits.Cut(made.Message) == sent.Message)
            return true;
        ref string? own = ref PrivateMembers.MessageOf(made);
        (string? before, own) = (own, sent.Message);
        if (made.Message == sent.Message)
            return true;
        own = before;
        // Then only the culture differs. Native AOT may hide further fields.
        return isWhole && RuntimeFeature.IsDynamicCodeSupported;
    }

    // Inner exceptions are sent as such, and a token has no meaning on another node.
    private static IEnumerable<FieldInfo> FieldsOf(Type type) =>
        ExceptionTypes
            .FieldsOf(type)
            .Where(static f =>
                f.DeclaringType != typeof(AggregateException) && f.FieldType != typeof(CancellationToken)
            );

    private static string NameOf(FieldInfo field) => $"{field.DeclaringType!.Name}.{field.Name}";

    private bool Try(Type type, string part, Action code)
    {
        try
        {
            code();
            return true;
        }
#pragma warning disable CA1031 // The caller must get the rest of the exception.
        catch (Exception e)
#pragma warning restore CA1031
        {
            ProcessLogMessages.LeftOutOfException(log, e, VisibleText.Line(MessageLimits.Cut(part)), type);
            return false;
        }
    }

    private sealed class Spent
    {
        public int Count;
        public long Bytes;
    }
}
