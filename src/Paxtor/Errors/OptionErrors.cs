namespace Paxtor;

/// <summary>Says whose options are wrong, since an application has many registrations of one kind.</summary>
internal static class OptionErrors
{
    /// <param name="owner">The start of a sentence, such as "The supervisor 'shop'".</param>
    /// <param name="validate">Checks the options.</param>
    /// <exception cref="ArgumentException">They are invalid.</exception>
    public static void Check(string owner, Action validate)
    {
        try
        {
            validate();
        }
        catch (ArgumentException e)
        {
            string message = $"{owner} has an invalid option. {e.Message}";
            throw e is ArgumentOutOfRangeException
                ? new ArgumentOutOfRangeException(message, e)
                : new ArgumentException(message, e);
        }
    }
}
